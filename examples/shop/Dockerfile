FROM node:26-slim
WORKDIR /app
COPY . .
RUN npm install --omit=dev
