import { deepEqual, equal, ok, rejects } from "node:assert/strict";
import { loginRoute } from "../../tests/support/samples/login_route.ts";
import { SeededRandom } from "../../tests/support/fakes/seeded_random.ts";
import { ConnectionError, type ConnectionFailure } from "../errors.ts";
import type { Clock, Ssh, SshTarget } from "../ports.ts";
import { ConnectionThrottle, Connector } from "./connector.ts";
import type { LoginRoute } from "./login_route.ts";

/** A clock that records pauses and does not wait. */
function recordingClock(): Clock & { readonly slept: number[] } {
  const slept: number[] = [];
  return {
    slept,
    now: () => new Date(0),
    monotonicSeconds: () => 0,
    sleep: (seconds) => Promise.resolve(void slept.push(seconds)),
  };
}

/** Fails a number of times, and then returns the number of the call. */
function failing(failure: ConnectionFailure, times: number): () => Promise<number> {
  let calls = 0;
  return () => {
    calls++;
    return calls > times
      ? Promise.resolve(calls)
      : Promise.reject(new ConnectionError(failure, `failure ${calls}`));
  };
}

Deno.test("ConnectionThrottle retries with growing pauses when a server hangs up", async () => {
  const clock = recordingClock();
  const throttle = new ConnectionThrottle({ clock, random: new SeededRandom() });
  equal(await throttle.run(loginRoute(), failing("hung-up", 4)), 5);
  equal(clock.slept.length, 4);
  for (const [index, base] of [0.5, 1, 2, 4].entries()) {
    const pause = clock.slept[index] ?? 0;
    ok(pause >= base / 2 && pause <= base * 1.5, `${pause} after try ${index + 1}`);
  }
});

Deno.test("ConnectionThrottle gives up after eight attempts, or at once for other failures", async () => {
  const clock = recordingClock();
  const throttle = new ConnectionThrottle({ clock, random: new SeededRandom() });
  await rejects(throttle.run(loginRoute(), failing("hung-up", 100)), /failure 8/);
  clock.slept.length = 0;
  await rejects(throttle.run(loginRoute(), failing("unreachable", 1)), /failure 1/);
  deepEqual(clock.slept, []);
});

Deno.test("ConnectionThrottle allows eight connections at a time per address, on all ports", async () => {
  const throttle = new ConnectionThrottle({ clock: recordingClock(), random: new SeededRandom() });
  const { promise: released, resolve } = Promise.withResolvers<void>();
  const started: string[] = [];
  const hosts = ["10.0.0.1", "10.0.0.2"].flatMap((host) =>
    Array.from({ length: 12 }, (_, port) => loginRoute({ host, port: port + 1 }))
  );
  const all = hosts.map((route) =>
    throttle.run(route, () => {
      started.push(route.host);
      return released;
    })
  );
  await Promise.resolve();
  const count = (host: string): number => started.filter((name) => name === host).length;
  deepEqual(["10.0.0.1", "10.0.0.2"].map(count), [8, 8]);
  resolve();
  await Promise.all(all);
  equal(started.length, 24);
});

Deno.test("Connector.connect() keeps the reason of a failure, which is the same for several nodes", async () => {
  const refuse = ({ nodeName }: SshTarget) =>
    Promise.reject(
      new ConnectionError("login-refused", `${nodeName}: refused`, [], { reason: "refused" }),
    );
  await using connector = new Connector({
    ssh: { connect: refuse } as unknown as Ssh,
    throttle: new ConnectionThrottle({ clock: recordingClock(), random: new SeededRandom() }),
    keysFor: () => Promise.resolve([]),
    knownKeyTypes: () => [],
    verify: () => {},
  });
  const reason = (route: LoginRoute) => connector.connect(route).catch((error) => error.reason);
  equal(await reason(loginRoute({ hasDefaultUser: true })), "refused");
  equal(await reason(loginRoute({ jumpHost: loginRoute({ nodeName: "jump" }) })), "jump: refused");
});
