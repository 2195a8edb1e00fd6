import {
  type Config,
  DEFAULT_CONFIG,
  LiteralType,
  SchemaGenerator,
  type SubNodeParser,
  UnionType,
  createFormatter,
  createParser,
  createProgram,
  ts,
} from 'ts-json-schema-generator';

export function createSchemaGenerator(given: Config): SchemaGenerator {
  const config = { ...DEFAULT_CONFIG, ...given };
  const program = createProgram(config);
  const parser = createParser(program, config, (parsers) => {
    parsers.addNodeParser(createKeyParser(program.getTypeChecker()));
  });
  return new SchemaGenerator(program, parser, createFormatter(config), config);
}

/** Asks the compiler for `keyof typeof TABLE`. The library would evaluate the table's entries, and fails on their expressions. */
function createKeyParser(checker: ts.TypeChecker): SubNodeParser {
  return {
    supportsNode: (node) =>
      ts.isTypeOperatorNode(node) &&
      node.operator === ts.SyntaxKind.KeyOfKeyword &&
      ts.isTypeQueryNode(node.type),
    createType(node) {
      const table = checker.getTypeFromTypeNode((node as ts.TypeOperatorNode).type);
      return new UnionType(table.getProperties().map(({ name }) => new LiteralType(name)));
    },
  };
}
