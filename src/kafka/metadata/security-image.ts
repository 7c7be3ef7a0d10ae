/** The ACLs, SCRAM credentials and client quotas of a metadata image. */
import type { Uuid } from '../../base/ids.ts';
import type { UserScramCredentialRecord } from './records/11-scram-credential.ts';
import type { ClientQuotaRecord } from './records/14-client-quota.ts';
import type { AccessControlEntryRecord } from './records/18-acl.ts';
import type { MetadataRecord } from './records.ts';

export type SecurityRecord = Extract<
  MetadataRecord,
  { type: 'acl' | 'remove-acl' | 'scram-credential' | 'remove-scram-credential' | 'client-quota' }
>;

export type QuotaEntity = Readonly<ClientQuotaRecord['entity']>;

export interface Quotas {
  readonly entity: QuotaEntity;
  readonly values: ReadonlyMap<string, number>;
}

/** The same for every order of the entity's parts. */
export const entityKey = (entity: QuotaEntity): string =>
  entity
    .map(({ entityType, entityName }) => JSON.stringify([entityType, entityName]))
    .sort()
    .join();

const credentialKey = (name: string, mechanism: number): string => `${mechanism} ${name}`;

export class SecurityImage {
  #acls = new Map<Uuid, AccessControlEntryRecord>();
  #credentials = new Map<string, UserScramCredentialRecord>();
  #quotas = new Map<string, Quotas>();
  #aclChanges = 0;

  get acls(): ReadonlyMap<Uuid, AccessControlEntryRecord> {
    return this.#acls;
  }
  /** Increases with every change of `acls`, so that an index of them can be cached. */
  get aclChanges(): number {
    return this.#aclChanges;
  }
  get credentials(): Iterable<UserScramCredentialRecord> {
    return this.#credentials.values();
  }
  /** By `entityKey`. */
  get quotas(): ReadonlyMap<string, Quotas> {
    return this.#quotas;
  }

  credential(name: string, mechanism: number): UserScramCredentialRecord | undefined {
    return this.#credentials.get(credentialKey(name, mechanism));
  }

  apply({ type, body }: SecurityRecord): void {
    if (type === 'acl' || type === 'remove-acl') {
      this.#aclChanges += 1;
      if (type === 'acl') this.#acls.set(body.id, body);
      else this.#acls.delete(body.id);
    } else if (type === 'client-quota') this.#setQuota(body);
    else if (type === 'remove-scram-credential') {
      this.#credentials.delete(credentialKey(body.name, body.mechanism));
    } else {
      // Decoded bytes are views of a whole batch.
      this.#credentials.set(credentialKey(body.name, body.mechanism), {
        ...body,
        salt: Uint8Array.from(body.salt),
        storedKey: Uint8Array.from(body.storedKey),
        serverKey: Uint8Array.from(body.serverKey),
      });
    }
  }

  clone(): SecurityImage {
    const copy = new SecurityImage();
    copy.#acls = new Map(this.#acls);
    copy.#credentials = new Map(this.#credentials);
    copy.#quotas = new Map(this.#quotas);
    return copy;
  }

  #setQuota({ entity, key, value, remove }: ClientQuotaRecord): void {
    const name = entityKey(entity);
    const values = new Map(this.#quotas.get(name)?.values);
    if (remove) values.delete(key);
    else values.set(key, value);
    if (values.size === 0) this.#quotas.delete(name);
    else this.#quotas.set(name, { entity, values });
  }
}
