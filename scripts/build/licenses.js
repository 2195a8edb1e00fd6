import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The standard texts for packages that name a license but do not include it, by name and license. */
const suppliedTexts = new Map([
  ['@assemblyscript/loader Apache-2.0', '../../LICENSE'],
  ['split-ca ISC', 'ISC.txt'],
]);

/** A shorter section of a README only names the license. */
const minLicenseLength = 400;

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
  const text =
    readMatchingFile(directory, /^(licence|license|copying)/i) ??
    readReadmeSection(directory) ??
    readSuppliedText(directory);
  if (text === undefined) {
    throw new Error(
      `expected a license text for ${name} ${version}, found none; supply it in scripts/build/licenses.js`,
    );
  }
  return `${name} ${version}: ${license}\n\n${text.trim()}\n`;
}

function readMatchingFile(directory, pattern) {
  const file = readdirSync(directory).find((each) => pattern.test(each));
  return file === undefined ? undefined : readFileSync(join(directory, file), 'utf8');
}

function readReadmeSection(directory) {
  const sections = readMatchingFile(directory, /^readme/i)?.split(/^#+ */m) ?? [];
  const section = sections.find((each) => /^licen[cs]e/i.test(each)) ?? '';
  return section.length < minLicenseLength ? undefined : section.slice(section.indexOf('\n'));
}

function readSuppliedText(directory) {
  const { name, license, author } = readManifest(directory);
  const file = suppliedTexts.get(`${name} ${license}`);
  if (file === undefined) return undefined;
  return `Copyright (c) ${author}\n\n${readFileSync(join(import.meta.dirname, file), 'utf8')}`;
}
