FROM python:3.15-slim
RUN pip install --no-cache-dir confluent-kafka==2.16.2 psycopg2-binary==2.9.13 pymemcache==4.0.0 \
    && useradd --uid 1000 app
ENV PYTHONUNBUFFERED=1
WORKDIR /app
COPY billing.py .
USER app
CMD ["python3", "billing.py"]
