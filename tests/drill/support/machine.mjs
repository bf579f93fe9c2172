// A machine with its own network, host name, processes and disk.

import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect } from "node:tls";

import { ROOT } from "./authority.mjs";
import { ip, OFFICE, plug_in, SHARED_NAME } from "./network.mjs";
import { attempt, LOGS, run, start, until } from "./processes.mjs";

export class Machine {
  #init;

  constructor(name, address) {
    this.name = name;
    this.address = address;
    this.own_name = `${name[0]}.${SHARED_NAME}`;
  }

  get is_running() {
    return this.#init !== undefined;
  }

  /** Powers the machine on. It gets a new network namespace, which knows none of the former connections. */
  async boot() {
    await this.unplug();
    await ip(null, `netns add ${this.name}`);
    await plug_in(this.name, this.name, this.address);
    const namespaces = ["unshare", "--mount", "--uts", "--pid", "--kill-child", "--mount-proc"];
    const command = [...this.#network(), ...namespaces, "/run/drill/packages/machine/boot", this.name];
    const init = start(`${this.name}-boot`, command, { DRILL_LOGS: LOGS });
    await until(`${this.name} has booted`, () => init.output().includes("booted"));
    this.#init = init;
  }

  /** Frees the machine's address for another one. */
  async unplug() {
    await attempt(["ip", "-n", "switch", "link", "delete", this.name]);
    await attempt(["ip", "netns", "delete", this.name]);
  }

  /** Limits what the machine receives, for example to `2mbit`. */
  slow_down(rate) {
    return run(
      `tc -n switch qdisc add dev ${this.name} root tbf rate ${rate} burst 16kb latency 200ms`.split(" "),
    );
  }

  /** Cuts the power. The machine still answers ARP, so that nobody learns "no route to host", as behind a router. */
  async go_silent() {
    await this.drop("");
    await this.#init.kill();
    this.#init = undefined;
  }

  /** Drops the packets that match, in both directions, until `pass_all`. */
  drop(incoming, outgoing = incoming) {
    const chain = (hook, match) => `chain ${hook} { type filter hook ${hook} priority 0; ${match} drop; }`;
    const input = `table inet drill {\n${chain("input", incoming)}\n${chain("output", outgoing)}\n}`;
    return run([...this.#network(), "nft", "-f", "-"], { input });
  }

  cut_off_from(machines) {
    const addresses = `{ ${machines.map(({ address }) => address).join(", ")} }`;
    return this.drop(`ip saddr ${addresses}`, `ip daddr ${addresses}`);
  }

  /** Closes port 9001 to the other machines. */
  close_client_port() {
    const others = `!= { ${OFFICE}, ${this.address}, 127.0.0.1 } tcp dport 9001`;
    return this.drop(`ip saddr ${others}`, `ip daddr ${others}`);
  }

  pass_all() {
    return run([...this.#network(), "nft", "flush", "ruleset"]);
  }

  /** Types a line as root. It must succeed. */
  type(line, options) {
    return run(this.#shell(line), options);
  }

  /** Types a line that may fail. */
  try(line) {
    return attempt(this.#shell(line));
  }

  /** Edits /etc/chat/config.toml. `sections` has the keys and values of each section. */
  async configure(sections) {
    let text = await this.type("cat /etc/chat/config.toml");
    for (const [section, settings] of Object.entries(sections)) {
      for (const [key, value] of Object.entries(settings)) {
        const [before, from] = text.split(new RegExp(`^(?=\\[${section}\\]$)`, "m"));
        const [own, ...after] = from.split(/^(?=\[)/m);
        const line = `${key} = ${JSON.stringify(value)}`;
        const present = new RegExp(`^#?${key} = .*`, "m");
        text = [before, present.test(own) ? own.replace(present, line) : `${own}${line}\n`, ...after].join(
          "",
        );
      }
    }
    await this.type("cat >/etc/chat/config.toml", { input: text });
  }

  /** Returns the certificate that this machine shows for a name, if a browser would accept it. */
  async certificate(servername = SHARED_NAME) {
    const socket = connect({ host: this.address, port: 443, servername, ca: readFileSync(ROOT) });
    try {
      await once(socket, "secureConnect", { signal: AbortSignal.timeout(5000) });
      return new X509Certificate(socket.getPeerCertificate().raw);
    } finally {
      socket.destroy();
    }
  }

  /** Waits until the bridge is fit and no alarm is left. A stall ends only after the disk has been quick for a while. */
  async recovers() {
    const ask_bridge = () => run(["curl", "-fsS", `https://${this.own_name}/bridge`]);
    await until(
      `${this.name} is fit`,
      async () => JSON.parse(await ask_bridge()).fitness === "fit",
      120_000,
      1000,
    );
    await until(`${this.name} shows no alarm`, () => this.type("chat status"), 120_000, 2000);
  }

  /** Returns the own names to which the web app from this machine may connect. */
  async own_names_in_web_app() {
    const here = ["--resolve", `${SHARED_NAME}:443:${this.address}`];
    const headers = await run([
      "curl",
      "-fsS",
      "-o",
      "/dev/null",
      "-D",
      "-",
      ...here,
      `https://${SHARED_NAME}/`,
    ]);
    const [sources] = /connect-src[^;\n]*/.exec(headers);
    return [...sources.matchAll(/https:\/\/([\w.]+)/g)].map(([, name]) => name).sort();
  }

  async lists_own_names(expected) {
    const lists = async () => (assert.deepEqual(await this.own_names_in_web_app(), expected), true);
    await until(`the web app from ${this.name} lists ${expected}`, lists, 30_000);
  }

  #network() {
    return ["nsenter", `--net=/run/netns/${this.name}`];
  }

  #shell(line) {
    const of = `/proc/${this.#init.pid}/ns`;
    const others = [`--mount=${of}/mnt`, `--uts=${of}/uts`, `--pid=${of}/pid_for_children`];
    return [
      ...this.#network(),
      ...others,
      "env",
      "-u",
      "TMPDIR",
      "HOME=/root",
      "bash",
      "-o",
      "pipefail",
      "-c",
      line,
    ];
  }
}
