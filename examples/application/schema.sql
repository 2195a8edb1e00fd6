CREATE TABLE products (name text PRIMARY KEY, stock int NOT NULL);
CREATE TABLE orders (
  id uuid PRIMARY KEY DEFAULT gen_random_uuid(),
  product text NOT NULL REFERENCES products,
  created_at timestamptz NOT NULL DEFAULT now()
);
