// Debian's Pebble as the certificate authority. It really checks each name, at the first address that DNS gives.

import { readFileSync, writeFileSync } from "node:fs";

import { OFFICE } from "./network.mjs";
import { folder, run, start, until } from "./processes.mjs";

const HOST = "acme.example.org";
export const DIRECTORY = `https://${HOST}:14000/dir`;

/** The root of the certificates that the authority issues. */
export const ROOT = "/run/drill/pebble/root.pem";

/** Starts the authority, and makes it the only one that the office and the machines trust. */
export async function start_authority(dns, lifetime_s) {
  const home = folder("pebble");
  const certificate = `${home}/server.pem`;
  const privateKey = `${home}/server.key`;
  await run([
    ..."openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc -days 2".split(" "),
    ...`-subj /CN=${HOST} -addext subjectAltName=DNS:${HOST} -addext basicConstraints=critical,CA:FALSE`.split(
      " ",
    ),
    ...`-keyout ${privateKey} -out ${certificate}`.split(" "),
  ]);
  const pebble = {
    listenAddress: `${OFFICE}:14000`,
    managementListenAddress: `${OFFICE}:15000`,
    certificate,
    privateKey,
    httpPort: 80,
    tlsPort: 443,
    certificateValidityPeriod: lifetime_s,
  };
  writeFileSync(`${home}/config`, JSON.stringify({ pebble }));
  await dns.set(HOST, [OFFICE]);
  const settings = { PEBBLE_VA_NOSLEEP: "1", PEBBLE_WFE_NONCEREJECT: "0", PEBBLE_AUTHZREUSE: "0" };
  start("pebble", ["pebble", "-config", `${home}/config`, "-dnsserver", `${OFFICE}:53`], settings);
  const download = ["curl", "-fsS", "--cacert", certificate, `https://${HOST}:15000/roots/0`];
  const root = await until("Pebble has a root", () => run(download));
  writeFileSync(ROOT, root);
  writeFileSync("/etc/ssl/certs/ca-certificates.crt", root + readFileSync(certificate));
}
