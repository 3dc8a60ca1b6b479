import { join } from "node:path";
import type { CASpec } from "../spec/spec.ts";
import { publicMode, secretMode } from "./asset_inventory.ts";
import { ensureCAs, ensureLeafCertificates } from "./certificates.ts";
import { changeAssets } from "./change_assets.ts";
import { splitCertificates } from "./pki/certificate_details.ts";
import { generateKeyPair, keyPairFromPem, privateKeyToPem } from "./pki/key_pair.ts";
import { certificateToPem, certifyCA, findCertificate, readCA } from "./pki/x509_certificates.ts";
import {
  nextState,
  type RotationState,
  rotationStates,
  SharedKeyAssets,
} from "./rotate_shared_keys.ts";

/**
 * The CAs of Kubernetes, etcd and the front proxy, which are replaced together. The certificate file of a CA lists
 * everything that nodes accept. Its first certificate belongs to the key, which issues all new certificates.
 */
export class CAAssets extends SharedKeyAssets {
  /** After an interruption the CAs may be in different states. Then the earliest one counts. */
  async state(): Promise<RotationState | undefined> {
    const { cas } = this.options.spec;
    const positions = await Promise.all(cas.map((ca) => this.#position(ca)));
    return rotationStates[Math.min(...positions)];
  }

  /** @returns the index of the CA's state; -1 if its new certificate is missing; infinity if it has no new key */
  async #position({ keyPath, certificatePath }: CASpec): Promise<number> {
    const newKey = await this.newSecrets.read(keyPath);
    if (newKey === undefined) return Infinity;
    const certificates = splitCertificates(await this.newSecrets.readCurrent(certificatePath));
    if (await findCertificate(certificates, newKey) === undefined) return -1;
    if (await this.newSecrets.readCurrent(keyPath) !== newKey) {
      return rotationStates.indexOf("accepted");
    }
    return rotationStates.indexOf(certificates.length > 1 ? "used" : "only");
  }

  async advance(): Promise<RotationState> {
    const { spec, directory, ports } = this.options;
    const state = nextState(await this.state());
    const create = async () => await privateKeyToPem((await generateKeyPair()).privateKey);
    const newKeys = new Map<CASpec, string>();
    for (const ca of spec.cas) {
      newKeys.set(ca, await this.newSecrets.ensure(ca.keyPath, create));
    }
    await changeAssets(spec, directory, ports, async (secrets) => {
      for (const [ca, newKey] of newKeys) {
        if (state === "used") await secrets.writer.put(ca.keyPath, newKey, secretMode);
        else {
          const accepted = await this.#acceptedCertificates(ca, newKey, state);
          await secrets.writer.put(ca.certificatePath, accepted, publicMode);
        }
      }
      // Renews the certificates that are not from the current CAs.
      const { byName } = await ensureCAs(secrets, spec, ports);
      await ensureLeafCertificates(secrets, spec, byName, ports);
    });
    return state;
  }

  async finish(): Promise<void> {
    for (const { keyPath } of this.options.spec.cas) await this.newSecrets.finish(keyPath);
  }

  async #acceptedCertificates(
    ca: CASpec,
    newKey: string,
    state: "accepted" | "only",
  ): Promise<string> {
    const text = await this.newSecrets.readCurrent(ca.certificatePath);
    const own = await findCertificate(splitCertificates(text), newKey);
    if (own !== undefined) return state === "only" ? own : text;
    return `${text.trimEnd()}\n${await this.#certifyNewCA(ca, text, newKey)}`;
  }

  /**
   * Creates the certificate of the new CA. API servers also get one that the old CA has signed, and send it to their
   * clients. So pods that only know the old CA keep working until they restart.
   */
  async #certifyNewCA(ca: CASpec, oldCertificate: string, newKey: string): Promise<string> {
    const { ports, directory } = this.options;
    const keys = await keyPairFromPem(newKey);
    if (keys === undefined) throw new Error(`${ca.keyPath}.new is damaged`);
    const certificates = [await certifyCA(ca, keys, undefined, ports)];
    if (ca.name === "kubernetes") {
      const oldCA = await readCA(oldCertificate, await this.newSecrets.readCurrent(ca.keyPath), {
        certificate: join(directory, ca.certificatePath),
        key: join(directory, ca.keyPath),
      });
      certificates.push(await certifyCA(ca, keys, oldCA, ports));
    }
    return certificates.map((one) => certificateToPem(one.toString("pem"))).join("");
  }
}
