// The library's counterpart of the check in bin/dtest.js. npm only warns about `engines`.
const found = process.versions.node;
if (Number.parseInt(found, 10) < 24) {
  throw new Error(`dtest: expected Node.js 24 or newer, got ${found}; install one`);
}
