/** `ssl.principal.mapping.rules`: the user name for the subject of a client's certificate. */
import { RE2JS } from 're2js';

export const rulesSetting = 'ssl.principal.mapping.rules';

type Rule = (subject: string) => string | null;

const ruleForm = /\s*(?:DEFAULT|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*(?:,|$)/y;

/** The first rule that matches decides. Returns null if the text is not a list of rules. */
export function parseRules(text: string): Rule | null {
  const rules: Rule[] = [];
  for (let at = 0; at < text.length; at = ruleForm.lastIndex) {
    ruleForm.lastIndex = at;
    const found = ruleForm.exec(text);
    const rule = found && ruleOf(found[1], found[2] ?? '', found[3]);
    if (rule === null) return null;
    rules.push(rule);
  }
  return (subject) => rules.reduce<string | null>((user, rule) => user ?? rule(subject), null);
}

function ruleOf(
  pattern: string | undefined,
  replacement: string,
  letterCase: string | undefined,
): Rule | null {
  if (pattern === undefined) return (subject) => subject;
  let compiled: RE2JS;
  try {
    compiled = RE2JS.compile(pattern);
  } catch {
    return null;
  }
  return (subject) => {
    const match = compiled.matcher(subject);
    if (!match.matches()) return null;
    const user = replacement.replace(
      /\\(.)|\$(\d)/g,
      (all, escaped?: string, group?: string) =>
        escaped ?? (Number(group) <= match.groupCount() ? (match.group(Number(group)) ?? '') : all),
    );
    return letterCase === 'L' ? user.toLowerCase() : letterCase === 'U' ? user.toUpperCase() : user;
  };
}
