import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { HttpFailure, type HttpOptions } from "../ports.ts";
import { denoHttp } from "./deno_http.ts";

const options: HttpOptions = {
  headers: {},
  authorities: [],
  proxy: undefined,
  timeoutSeconds: 600,
  signal: new AbortController().signal,
};

function serve(handler: Deno.ServeHandler): Deno.HttpServer<Deno.NetAddr> {
  return Deno.serve({ hostname: "127.0.0.1", port: 0, onListen: () => {} }, handler);
}

Deno.test("denoHttp returns a large body, and follows no redirect", async () => {
  const text = Array.from({ length: 200_000 }, (_, index) => index).join();
  await using server = serve(() => new Response(text, { status: 302, headers: { location: "/" } }));
  using response = await denoHttp.get(`http://127.0.0.1:${server.addr.port}/`, options);
  const chunks = await Array.fromAsync(response.body, (chunk) => chunk.slice());
  assert.deepEqual([response.status, String(Buffer.concat(chunks)) === text], [302, true]);
});

Deno.test("denoHttp gives up on a silent server", async () => {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const url = `http://127.0.0.1:${listener.addr.port}/`;
  await assert.rejects(denoHttp.get(url, { ...options, timeoutSeconds: 0.01 }), {
    isTimeout: true,
  });
});

Deno.test("denoHttp says why a request failed, without its URL", async () => {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const closed = listener.accept().then((connection) => connection.close());
  await assert.rejects(
    denoHttp.get(`http://127.0.0.1:${listener.addr.port}/file?signature=secret`, options),
    (error) =>
      error instanceof HttpFailure && /connection/i.test(error.message) &&
      !/secret/.test(error.message),
  );
  await closed;
});

Deno.test("denoHttp stops in the middle of a body", async () => {
  using listener = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const stop = new AbortController();
  const url = `http://127.0.0.1:${listener.addr.port}/`;
  const request = denoHttp.get(url, { ...options, signal: stop.signal });
  using connection = await listener.accept();
  await connection.read(new Uint8Array(4096));
  await connection.write(Buffer.from("HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\n"));
  using response = await request;
  const reading = Array.fromAsync(response.body);
  stop.abort(new Error("stopped"));
  await assert.rejects(reading, /stopped/);
});
