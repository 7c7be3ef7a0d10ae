export async function write(order) {
  const response = await fetch('http://ledger:3000/payments', {
    method: 'POST',
    body: JSON.stringify(order),
    signal: AbortSignal.timeout(10_000),
  });
  await response.arrayBuffer();
  if (!response.ok) throw new Error(`The ledger responded with status ${response.status}`);
}
