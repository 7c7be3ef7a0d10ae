FROM debian:bookworm-slim
RUN apt-get update \
    && apt-get install -y --no-install-recommends \
        python3 python3-confluent-kafka python3-psycopg2 python3-pymemcache \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --uid 1000 app
ENV PYTHONUNBUFFERED=1
WORKDIR /app
COPY billing.py .
USER app
CMD ["python3", "billing.py"]
