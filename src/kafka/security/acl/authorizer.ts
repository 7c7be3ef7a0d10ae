import type { MetadataImage } from '../../metadata/image.ts';
import type { SecurityImage } from '../../metadata/security-image.ts';
import type { AuthorizerSettings } from '../config.ts';
import { quoted } from '../sasl/encoding.ts';
import {
  type Access,
  type Acl,
  type Operation,
  operation,
  pattern,
  permission,
  type Resource,
  resource,
  wildcard,
} from './model.ts';

/** The operations whose ALLOW also allows another one. */
const impliedBy: Partial<Record<Operation, readonly number[]>> = {
  describe: [operation.read, operation.write, operation.delete, operation.alter],
  describeConfigs: [operation.alterConfigs],
};

interface Index {
  readonly of: SecurityImage;
  readonly changes: number;
  readonly acls: ReadonlyMap<string, readonly Acl[]>;
  readonly prefixLengths: readonly number[];
}

const keyOf = (type: number, patternType: number, name: string): string =>
  `${type} ${patternType} ${name}`;

function indexOf(image: SecurityImage): Index {
  const acls = new Map<string, Acl[]>();
  const lengths = new Set<number>();
  for (const acl of image.acls.values()) {
    const key = keyOf(acl.resourceType, acl.patternType, acl.resourceName);
    if (acls.get(key)?.push(acl) === undefined) acls.set(key, [acl]);
    if (acl.patternType === pattern.prefixed) lengths.add(acl.resourceName.length);
  }
  return { of: image, changes: image.aclChanges, acls, prefixLengths: [...lengths] };
}

export class Authorizer {
  readonly #image: Pick<MetadataImage, 'security'>;
  readonly #settings: AuthorizerSettings;
  #index: Index | null = null;

  constructor(image: Pick<MetadataImage, 'security'>, settings: AuthorizerSettings) {
    this.#image = image;
    this.#settings = settings;
  }

  /** Null for a super user. */
  accessOf(principal: string, address: string, onDenied: (what: string) => void): Access | null {
    if (this.#settings.superUsers.includes(principal)) return null;
    const applies = (acl: Acl): boolean =>
      (acl.principal === principal || acl.principal === 'User:*') &&
      (acl.host === address || acl.host === wildcard);
    const allows: Access['allows'] = (wanted, type, name) =>
      this.#decide(this.#aclsOn(type, name), applies, wanted);
    let logged = '';
    return {
      allows,
      demand: (wanted, type, name) => {
        if (allows(wanted, type, name)) return true;
        const line = `was denied: ${quoted(principal)} has no ACL for ${wanted} on ${type} ${quoted(name)}`;
        // A client that retries would fill the log.
        if (line !== logged) onDenied(line);
        logged = line;
        return false;
      },
      allowsAny: (wanted, type) => {
        // No resource has a NUL in its name, so only wildcards and prefixes match these.
        const names = ['\0'];
        for (const acl of this.#image.security.acls.values()) {
          if (acl.resourceType !== resource[type] || !applies(acl)) continue;
          names.push(
            acl.patternType === pattern.prefixed ? `${acl.resourceName}\0` : acl.resourceName,
          );
        }
        return names.some((name) => allows(wanted, type, name));
      },
    };
  }

  #decide(acls: readonly Acl[], applies: (acl: Acl) => boolean, wanted: Operation): boolean {
    if (acls.length === 0) return this.#settings.allowEveryoneIfNoAclFound;
    let isAllowed = false;
    for (const acl of acls) {
      if (!applies(acl)) continue;
      const isSame = acl.operation === operation[wanted] || acl.operation === operation.all;
      if (acl.permissionType === permission.allow) {
        isAllowed ||= isSame || impliedBy[wanted]?.includes(acl.operation) === true;
      } else if (isSame) return false;
    }
    return isAllowed;
  }

  #aclsOn(type: Resource, name: string): readonly Acl[] {
    const { security } = this.#image;
    if (this.#index?.of !== security || this.#index.changes !== security.aclChanges) {
      this.#index = indexOf(security);
    }
    const { acls, prefixLengths } = this.#index;
    const keys = [name, wildcard].map((literal) => keyOf(resource[type], pattern.literal, literal));
    for (const length of prefixLengths) {
      if (length <= name.length)
        keys.push(keyOf(resource[type], pattern.prefixed, name.slice(0, length)));
    }
    return keys.flatMap((key) => acls.get(key) ?? []);
  }
}
