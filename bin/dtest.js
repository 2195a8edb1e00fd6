#!/usr/bin/env node
'use strict';
// Written in syntax that very old Node.js versions can parse. A syntax error would exit with code
// 1, which for dtest means that the system under test is invalid.
var found = process.versions.node;
if (parseInt(found, 10) < 26) {
  var told = 'dtest: expected Node.js 26 or newer, got ' + found;
  process.stderr.write(told + '; install one (in a checkout, npm ci does, for npx dtest)\n');
  process.exit(255);
}
require('./start.js');
