// The library's counterpart of the check in bin/dtest.js. npm only warns about `engines`.
const found = process.versions.node;
if (Number.parseInt(found, 10) < 26) {
  throw new Error(`dtest: expected Node.js 26 or newer, got ${found}; install one`);
}
