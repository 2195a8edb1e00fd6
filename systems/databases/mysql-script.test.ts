import { expect, it } from 'vitest';
import { splitMysqlScript } from './mysql-script.ts';

it.each([
  ['A; B;\nDELIMITER ;;\nC; D;;\nE;;\nDELIMITER ;\nF; G', ['A; B;', 'C; D', 'E', 'F; G']],
  ["delimiter $$\r\nA '$$' -- it's $$\r\nEND$$ B", ["A '$$' -- it's $$\r\nEND", 'B']],
  ["DELIMITER //\n/*!50003 A '*/ //' */// B", ["/*!50003 A '*/ //' */", 'B']],
])('splits %j at its delimiters', (script, expected) => {
  expect(splitMysqlScript(script).map((query) => query.trim())).toEqual(expected);
});

it.each([
  'CREATE TABLE formats (\n  delimiter text\n);',
  "SELECT 'a;\nDELIMITER |\n'; SELECT 1 | 2",
])('finds no directive in %j', (script) => expect(splitMysqlScript(script)).toEqual([script]));
