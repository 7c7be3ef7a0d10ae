/** The schema of a value, judged by what the code does with it. */
import type { ts } from '@ts-morph/common';
import { compiler } from '../../node-runtime/typescript/compiler.ts';
import { typeSchema, validatorSchema } from './declared.ts';
import { joined, objectOf, type Schema } from './schema.ts';
import { calleeOf, descendants, isReference, nameOf, type Sources } from './sources.ts';

type Binding = ts.ParameterDeclaration | ts.VariableDeclaration | ts.BindingElement;

/** From the type of a variable or a parameter, and from each place that uses it. */
export function bindingSchema(sources: Sources, binding: Binding | undefined): Schema {
  const t = compiler();
  return sources.read(binding, () => {
    const { name, parent } = binding!;
    const declared = typeSchema(sources, (binding as ts.ParameterDeclaration).type);
    if (t.isArrayBindingPattern(name)) return declared;
    if (t.isObjectBindingPattern(name)) {
      const elements = name.elements.filter((one) => !one.dotDotDotToken);
      return joined([
        declared,
        objectOf(
          elements.map((one) => [
            one.propertyName?.getText() ?? nameOf(one),
            bindingSchema(sources, one),
          ]),
        ),
      ]);
    }
    const scope = t.findAncestor(
      parent,
      (one) => t.isFunctionLike(one) || t.isBlock(one) || t.isSourceFile(one),
    )!;
    const uses = descendants(scope).filter(
      (one) =>
        t.isIdentifier(one) && one.text === name.text && (one.parent as Binding).name !== one,
    );
    return joined([declared, ...uses.map((one) => usageSchema(sources, one))]);
  });
}

/** From the code around one expression. */
export function usageSchema(sources: Sources, node: ts.Node): Schema {
  const t = compiler();
  const { parent } = node;
  if (t.isAsExpression(parent))
    return joined([typeSchema(sources, parent.type), usageSchema(sources, parent)]);
  if (
    t.isParenthesizedExpression(parent) ||
    t.isAwaitExpression(parent) ||
    t.isNonNullExpression(parent)
  )
    return usageSchema(sources, parent);
  if (t.isVariableDeclaration(parent)) return bindingSchema(sources, parent);
  if (t.isTypeOfExpression(parent))
    return { type: /['"](string|number|boolean)['"]/.exec(parent.parent.getText())?.[1] };
  if (t.isSwitchStatement(parent))
    return {
      const: sources.constants(parent.caseBlock.clauses.find(t.isCaseClause)?.expression)[0],
    };
  if (t.isForOfStatement(parent))
    return {
      type: 'array',
      items: bindingSchema(sources, descendants(parent.initializer).find(t.isVariableDeclaration)),
    };
  if (t.isBinaryExpression(parent)) return operandSchema(sources, parent, node);
  if (t.isCallExpression(parent)) return argumentSchema(sources, parent, node);
  if (!t.isPropertyAccessExpression(parent) || nameOf(parent) === 'length') return {};
  const name = nameOf(parent);
  const call = parent.parent;
  if (!t.isCallExpression(call) || call.expression !== parent)
    return objectOf([[name, usageSchema(sources, parent)]]);
  // `request.json()` gives what other frameworks call `request.body`.
  if (name === 'json')
    return objectOf([
      ['body', joined([typeSchema(sources, call.typeArguments?.[0]), usageSchema(sources, call)])],
    ]);
  if (/^(trim|split|to(Lower|Upper)Case|startsWith)$/.test(name)) return { type: 'string' };
  if (!/^(map|flatMap|forEach|reduce|filter|every|some)$/.test(name)) return {};
  return {
    type: 'array',
    items: parameterSchema(sources, call.arguments[0], name === 'reduce' ? 1 : 0),
  };
}

function operandSchema(
  sources: Sources,
  expression: ts.BinaryExpression,
  operand: ts.Node,
): Schema {
  const t = compiler();
  const { left, right, operatorToken } = expression;
  const operator = operatorToken.getText();
  if (/^(\|\||\?\?)$/.test(operator)) return usageSchema(sources, expression);
  if (/^[-*/<>]=?$/.test(operator)) return { type: 'number' };
  if (/^[=!]==?$/.test(operator) && /type$|event$|action$/i.test(operand.getText()))
    return { const: sources.constants(right)[0] };
  if (operator !== '=' || operand !== right) return {};
  const variables = descendants(t.findAncestor(left, t.isFunctionLike) ?? left).filter(
    t.isVariableDeclaration,
  );
  return bindingSchema(
    sources,
    variables.find((one) => nameOf(one) === left.getText()),
  );
}

function argumentSchema(sources: Sources, call: ts.CallExpression, argument: ts.Node): Schema {
  const callee = calleeOf(call);
  const receiver = compiler().isPropertyAccessExpression(call.expression)
    ? call.expression.expression
    : undefined;
  if (callee === 'isArray') return { type: 'array' };
  if (/^(Number|parseInt|parseFloat|isInteger|isNaN)$/.test(callee)) return { type: 'number' };
  if (callee === 'includes') return { const: sources.constants(receiver)[0] };
  if (/valid|parse|plainTo/i.test(callee)) {
    const others = [
      receiver,
      ...call.arguments.filter((one) => one !== argument && isReference(one)),
    ];
    const declared = others
      .map((one) => validatorSchema(sources, one))
      .find((one) => one.properties);
    if (declared) return declared;
  }
  if (/^(log|info|debug|warn|error|json|stringify)$/.test(callee)) return {};
  return parameterSchema(
    sources,
    call.expression,
    call.arguments.indexOf(argument as ts.Expression),
  );
}

/** A parameter of a function that is inline, named, bound or wrapped as in `asyncHandler(create)`. */
export function parameterSchema(
  sources: Sources,
  handler: ts.Node | undefined,
  at: number,
): Schema {
  const t = compiler();
  return sources.read(handler, (node) => {
    if (t.isFunctionLike(node)) return bindingSchema(sources, node.parameters[at]);
    if (isReference(node)) {
      const isHandler = (one: ts.Node): boolean =>
        t.isFunctionLike(one) ||
        (t.isCallExpression(one) && !/^(require|bind)$/.test(calleeOf(one)));
      return parameterSchema(sources, sources.resolve(node, isHandler), at);
    }
    if (t.isAsExpression(node)) return parameterSchema(sources, node.expression, at);
    if (!t.isCallExpression(node)) return {};
    const bound =
      calleeOf(node) === 'bind' && (node.expression as ts.PropertyAccessExpression).expression;
    return parameterSchema(sources, bound || node.arguments.at(-1), at);
  });
}
