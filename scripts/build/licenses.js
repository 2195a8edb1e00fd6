import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Returns the licenses of all packages that contain these files. Redistribution requires them. */
export function licensesOf(files) {
  return findPackageDirectories(files)
    .map(licenseOf)
    .join(`\n${'-'.repeat(80)}\n\n`);
}

/** Lists the name, version and license of each package that contains one of these files. */
export function listPackages(files) {
  const packages = findPackageDirectories(files).map(describePackage);
  // npm may install the same version in several directories.
  const byId = new Map(packages.map((each) => [`${each.name} ${each.version}`, each]));
  return [...byId.keys()].sort().map((id) => byId.get(id));
}

function findPackageDirectories(files) {
  const directories = files.map(findPackageDirectory).filter((each) => each !== undefined);
  return [...new Set(directories)].sort();
}

/**
 * Finds the nearest ancestor directory whose manifest has a version. Subdirectories of a package
 * may have partial manifests.
 */
function findPackageDirectory(file) {
  for (
    let directory = dirname(file);
    directory !== dirname(directory);
    directory = dirname(directory)
  ) {
    if (existsSync(join(directory, 'package.json')) && readManifest(directory).version)
      return directory;
  }
  return undefined;
}

function readManifest(directory) {
  return JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
}

function describePackage(directory) {
  const { name, version, license, licenses } = readManifest(directory);
  return { name, version, license: license ?? licenses[0].type };
}

function licenseOf(directory) {
  const { name, version, license } = describePackage(directory);
  const title = `${name} ${version}: ${license}\n`;
  const file = readdirSync(directory).find((each) => /^(licence|license|copying)/i.test(each));
  return file === undefined
    ? title
    : `${title}\n${readFileSync(join(directory, file), 'utf8').trim()}\n`;
}
