import { expect, test } from "vitest";
import { HOME } from "../transport/bridges";
import { fetchProvider } from "./signOnRequests";
import { TestBrowser } from "./testBrowser";

test.each([
  [404, {}, null],
  [200, {}, undefined],
  [200, { label: "Acme", start: "ftp://id.example" }, { label: "Acme", start: `${HOME}/signon/start` }],
])("the status %i with %j names the provider %j", async (status, body, provider) => {
  new TestBrowser().routes["/signon"] = () => Response.json(body, { status });
  expect(await fetchProvider()).toEqual(provider);
});
