services:
  kafka:
    image: redpandadata/redpanda:v24.2.7
    command: redpanda start --mode dev-container --kafka-addr 0.0.0.0:29092 --advertise-kafka-addr kafka:29092
  postgres:
    image: postgres:18
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: local-only-password
    volumes:
      - ./db:/docker-entrypoint-initdb.d
  api:
    build: .
    command: node api/server.js
    restart: always
    ports: ["8080:3000"]
    depends_on: [kafka]
  worker:
    build: .
    command: node worker/worker.js
    restart: always
    environment:
      SHOP_DATABASE_URL: postgres://shop:local-only-password@postgres:5432/shop
    depends_on: [kafka, postgres]
