/** The user's machines at a moment. */
import type { ClusterState } from '../cluster/state.ts';

const titles = ['Service', 'State', 'Partitions', 'Received', 'Produced'];

/** `billing10` comes after `billing9`. */
export const byName = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true });

export function ServicesTable({
  state,
  hasCluster = true,
}: {
  state: ClusterState;
  hasCluster?: boolean;
}) {
  const { services } = state;
  if (services.all.size === 0) return null;
  return (
    <div class="scrolls">
      <table aria-label="Services">
        <thead>
          <tr>
            {(hasCluster ? titles : titles.slice(0, 2)).map((title) => (
              <th key={title} scope="col">
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {[...services.all]
            .sort(([a], [b]) => byName(a, b))
            .map(([name, { starts, lastEnd, received, produced }]) => (
              <tr key={name}>
                <th scope="row">{name}</th>
                <td>
                  {state.machine(name).state}
                  {lastEnd !== null && (
                    <small>
                      {' '}
                      process {starts}, last end: {lastEnd}
                    </small>
                  )}
                </td>
                {hasCluster && <td>{services.ownedBy(name).join(', ') || 'none'}</td>}
                {hasCluster && <td>{received}</td>}
                {hasCluster && <td>{produced}</td>}
              </tr>
            ))}
        </tbody>
      </table>
    </div>
  );
}
