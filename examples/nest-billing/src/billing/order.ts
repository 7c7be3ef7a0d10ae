export interface Order {
  id: string;
  account: string;
  amount: number;
}
