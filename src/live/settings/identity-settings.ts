/** The settings that say which node a process is, and which cluster it belongs to. */
import type { NodeId, Uuid } from '../../base/ids.ts';
import type { NodeConfig, Voter } from '../../kafka/config.ts';
import { parseAddress } from '../addresses.ts';
import type { Layout } from '../layout.ts';
import { clusterIdName, type GivenSettings } from './given.ts';
import { bootstrapServers, listVoters } from './quorum-discovery.ts';

export const mostNodeId = 2 ** 31 - 1;
const voters = 'controller.quorum.voters';

/** The default of the apache/kafka image. Nodes in separate containers must agree on one. */
const sharedClusterId = '5L6g3nShT-eMCtK--X86sw';

/** Throws a SettingError. */
export function readNodeId(given: GivenSettings): NodeId | undefined {
  const ids = ['node.id', 'broker.id'].flatMap((name) => {
    const text = given.text(name);
    if (text === undefined || text === '-1') return [];
    if (/^\d{1,10}$/.test(text) && Number(text) <= mostNodeId) return [Number(text)];
    throw given.error(name, `expected a whole number from 0 to ${mostNodeId}`);
  });
  if (new Set(ids).size > 1) throw given.error('broker.id', 'it differs from node.id: remove it');
  return ids[0];
}

/** Undefined if any id will do. Other tools use `CLUSTER_ID` too, so a foreign one is no error. */
export function readClusterId(given: GivenSettings, member: Layout['member']): Uuid | undefined {
  const text = given.text(clusterIdName);
  if (text !== undefined && /^[\w-]{22}$/.test(text)) return text;
  if (text !== undefined) {
    if (!given.isVariable(clusterIdName)) {
      throw given.error(
        clusterIdName,
        'expected 22 base64 characters: use kafka-storage.sh random-uuid',
      );
    }
    given.warn(clusterIdName, 'the cluster id is ignored, because it is not 22 base64 characters');
  }
  return member === undefined ? undefined : sharedClusterId;
}

/**
 * The roles and voters of a single node whose cluster has nodes elsewhere. Undefined if all nodes
 * are `ids`. Throws a SettingError.
 */
export function readMember(given: GivenSettings, ids: readonly NodeId[]): Layout['member'] {
  const roles = readRoles(given);
  const listed = readVoters(given);
  const [id] = ids;
  const isVoter = listed.some(({ nodeId }) => nodeId === id);
  if (roles?.broker !== false && roles?.controller !== false) {
    if (listed.every(({ nodeId }) => nodeId === id)) return undefined;
  }
  if (ids.length > 1) {
    throw given.error(
      listed.length > 0 ? voters : 'process.roles',
      `it describes one node of a cluster, but ${ids.length} nodes are to start here: remove ` +
        'the setting, or start one node',
    );
  }
  if (listed.length === 0 && given.names.includes(bootstrapServers)) {
    throw given.error(bootstrapServers, `dynamic quorums are not supported: ${listVoters}`);
  }
  if (listed.length === 0) throw given.error(voters, 'list the controllers as id@host:port');
  if (roles !== undefined && roles.controller !== isVoter) {
    throw given.error(
      voters,
      isVoter
        ? `it lists node ${id}, which is not a controller: change node.id or process.roles`
        : `it does not list node ${id}, which is a controller: add it, or change node.id`,
    );
  }
  return { roles: roles ?? { broker: true, controller: isVoter }, voters: listed };
}

function readRoles(given: GivenSettings): NodeConfig['roles'] | undefined {
  const roles = given.list('process.roles');
  if (roles.length === 0) return undefined;
  if (roles.some((role) => role !== 'broker' && role !== 'controller')) {
    throw given.error('process.roles', 'expected broker, controller or both');
  }
  return { broker: roles.includes('broker'), controller: roles.includes('controller') };
}

function readVoters(given: GivenSettings): Voter[] {
  const ids = new Set<NodeId>();
  return given.list(voters).map((entry, index) => {
    const [, digits, rest = ''] = /^(\d{1,10})@(.*)$/.exec(entry) ?? [];
    const address = parseAddress(rest);
    const nodeId = Number(digits);
    if (address === null || address.host === '' || nodeId > mostNodeId) {
      throw given.error(voters, `entry ${index + 1} is not of the form id@host:port`);
    }
    if (ids.has(nodeId)) throw given.error(voters, `node ${nodeId} occurs twice: remove one`);
    ids.add(nodeId);
    return { nodeId, ...address };
  });
}
