const securityPrefixes = ['ssl.', 'sasl.', 'listener.name.', 'quota.window.', 'ordeal.'];
const securityNames: ReadonlySet<string> = new Set([
  'authorizer.class.name',
  'super.users',
  'allow.everyone.if.no.acl.found',
  'connections.max.reauth.ms',
  'principal.builder.class',
]);

/** Whether the security layer reads this setting. Never print, store or return its value. */
export const isSecuritySetting = (name: string): boolean =>
  securityNames.has(name) || securityPrefixes.some((prefix) => name.startsWith(prefix));
