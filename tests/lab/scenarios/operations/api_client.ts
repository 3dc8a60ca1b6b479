import type { Administrator } from "../../cluster/administrator.ts";
import type { Failures } from "../../runner/lab_results.ts";

/** Sends requests to the API through the load balancer until it is stopped. */
export class ApiClient {
  #requests = 0;
  #failed = 0;
  #stopped = false;
  readonly #work: Promise<void>;

  constructor(readonly admin: Administrator) {
    this.#work = this.#sendRequests();
  }

  async stop(): Promise<Failures> {
    this.#stopped = true;
    await this.#work;
    return { failed: this.#failed, of: this.#requests };
  }

  async #sendRequests(): Promise<void> {
    while (!this.#stopped) {
      const { code } = await this.admin.kubectl("get", "--raw=/readyz");
      this.#requests++;
      if (code !== 0) this.#failed++;
    }
  }
}
