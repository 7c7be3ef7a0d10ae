import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { strToU8, zipSync } from 'fflate';
import { describe, expect, it } from 'vitest';
import { readProject } from '../../src/init/read/read-project.ts';
import { projectOf, read } from './fixture.ts';

const servers = { kafka: { image: 'apache/kafka' }, db: { image: 'postgres:17' } };
const compose = (services) => ({ 'compose.yml': { services: { ...servers, ...services } } });
const summary = ({ services }) =>
  services.map(({ name, cwd, command }) => `${name} in ${cwd}: ${command.join(' ')}`);

it.each([
  ['loads a schema that only an unused script reads', 'import asyncpg', 1],
  [
    'leaves out a schema that an imported script reads',
    'import asyncpg\nfrom scripts import (\n  prepare,\n)',
    0,
  ],
])('for a Python service, %s', (_, imports, count) => {
  const { servers } = read({
    'compose.yml': JSON.stringify({ services: { db: { image: 'postgres:17' } } }),
    'requirements.txt': 'aiokafka\nasyncpg',
    'main.py': `import aiokafka\n${imports}\nif __name__ == "__main__": pass`,
    'scripts/prepare.py': 'from .reset_db import run',
    'scripts/reset_db.py': 'conn.execute(open("schema.sql").read())',
    'schema.sql': 'create table orders (id int)',
  });
  expect(servers.find(({ kind }) => kind === 'postgres').migrations).toHaveLength(count);
});

describe('Java', () => {
  const jar = (manifest, bytes = 0) =>
    zipSync({
      'META-INF/MANIFEST.MF': strToU8(`Manifest-Version: 1.0\r\n${manifest}\r\n`),
      filling: [new Uint8Array(bytes), { level: 0 }],
    });
  const plain = 'Main-Class: shop.App\r\n';
  const module = (name, dependencies) => ({
    [`${name}/pom.xml`]: dependencies,
    [`${name}/src/main/java/com/example/App.java`]: '@SpringBootApplication class App {}',
  });
  const files = {
    'pom.xml': '<modules/>',
    ...module('orders', 'spring-kafka org.postgresql flyway-core'),
    ...module('billing', 'spring-kafka org.postgresql'),
    ...module('gateway', 'spring-cloud-gateway'),
    'orders/target/orders-1.jar': jar(plain),
    'orders/target/orders-1-sources.jar': jar(plain, 100),
    'orders/src/main/resources/db/migration/V1__init.sql': 'create table orders (id int)',
    'billing/schema.sql': 'create table bills (id int)',
    'docker/Dockerfile':
      'FROM eclipse-temurin\nCOPY orders/target/*.jar app.jar\nCMD java -Xmx1g -Dmode=docker -jar app.jar --debug',
    ...compose({
      api: {
        build: { context: '.', dockerfile: 'docker/Dockerfile' },
        environment: { KAFKA: 'kafka:9092', DB_PASSWORD: 'hunter22' },
      },
    }),
  };

  it('runs each module that uses a server, as its container does', () => {
    const project = read(files);
    expect(summary(project)).toEqual([
      'api in orders: java -XX:TieredStopAtLevel=1 -Dmode=docker -jar target/orders-1.jar --debug',
      'billing in billing: java -XX:TieredStopAtLevel=1 -jar target/billing.jar',
    ]);
    const [api, billing] = project.services;
    expect(api.env).toEqual({ KAFKA: 'kafka:9092', DB_PASSWORD: expect.stringMatching(/^place/) });
    expect([api.build.isDone, billing.build.command]).toEqual([true, 'mvn -DskipTests package']);
    expect(project.obstacles).toEqual([]);
  });

  it("leaves Flyway's migrations to the service", () => {
    const { migrations } = read(files).servers.find(({ kind }) => kind === 'postgres');
    expect(migrations.map(({ path }) => path)).not.toContain(
      'orders/src/main/resources/db/migration',
    );
  });

  const migrationsWith = (changed) =>
    read({ ...files, ...changed })
      .servers.find(({ kind }) => kind === 'postgres')
      .migrations.filter(({ path }) => path.endsWith('db/migration'));

  it.each([
    ['<artifactId>flyway-database-postgresql</artifactId>', 0],
    ['implementation("org.flywaydb:flyway-mysql")', 0],
    ['implementation(libs.flyway.postgresql)', 0],
    ['<artifactId>quarkus-flyway</artifactId>', 0],
    ['<artifactId>spring-boot-starter-liquibase</artifactId>', 0],
    ['init:\n  schema-locations: classpath:db/migration/*\n  mode: ALWAYS', 0],
    ['getResource("/db/migration")', 0],
    ['<artifactId>flyway-maven-plugin</artifactId>', 1],
    ['<plugin><artifactId>flyway-database-postgresql</artifactId></plugin>', 1],
    ['<dependency><artifactId>flyway-mysql</artifactId><scope>test</scope></dependency>', 1],
    ['<dependency>flyway-core</dependency><dependency><scope>test</scope></dependency>', 0],
    ['<dependencyManagement>flyway-core</dependencyManagement>', 1],
    ['<!-- flyway-core -->', 1],
    ['\ntestImplementation("org.flywaydb:flyway-mysql")', 1],
    ['\nclasspath("org.flywaydb:flyway-mysql")', 1],
  ])('with %s, loads %i folders of migrations', (text, count) => {
    const pom = `spring-kafka org.postgresql ${text}`;
    expect(migrationsWith({ 'orders/pom.xml': pom })).toHaveLength(count);
  });

  it('leaves out the migrations of a module that the service depends on', () => {
    const loaded = migrationsWith({
      'billing/pom.xml': 'spring-kafka org.postgresql <artifactId>store</artifactId>',
      'store/pom.xml': 'flyway-core',
      'store/src/main/java/Store.java': 'class Store {}',
      'store/src/main/resources/db/migration/V1__init.sql': 'create table stock (id int)',
    });
    expect(loaded).toEqual([]);
  });

  const app = { 'pom.xml': 'kafka-clients', 'src/main/java/App.java': 'void main() {}' };
  const jarsOf = (given) => read(given).services.map(({ command }) => command.at(-1));

  it.each([
    ['a plain class', plain],
    ['a Kotlin file', 'Main-Class: shop.AppKt\r\n'],
    ['a launcher', 'Main-Class: org.springframework.Launcher\r\nStart-Class: shop.App\r\n'],
    ['a class on a continued line', 'Main-Class: \r\n shop.App\r\n'],
    ['a class in other spelling', 'main-class: shop.App\n'],
  ])('finds a jar whose manifest names %s', (_, manifest) => {
    expect(jarsOf({ ...app, 'target/app.jar': jar(manifest) })).toEqual(['target/app.jar']);
  });

  it.each([
    ['no main class', jar('')],
    ['the header in the value of another', jar('Note: a\r\n Main-Class: shop.App\r\n')],
    ['the header in the section of an entry', jar(`\r\nName: shop/\r\n${plain}`)],
    ['a damaged archive', 'no archive'],
  ])('reports a jar with %s, and starts nothing', (_, bytes) => {
    const { services, obstacles } = read({ ...app, 'target/app.jar': bytes });
    expect(services).toEqual([]);
    expect(obstacles.map(({ problem }) => problem)).toEqual([
      'target/app.jar has no manifest with a Main-Class, so java -jar cannot start it.',
    ]);
  });

  it('gives the servers of a jar without a main class to the command that the user names', () => {
    const { root } = projectOf({ ...app, 'target/app.jar': jar('') });
    const { services, obstacles } = readProject(root, undefined, ['java', '-cp', 'lib/*', 'App']);
    expect([services.map(({ uses }) => uses), obstacles]).toEqual([[['kafka']], []]);
  });

  it.each(['target/all.jar', 'target/quarkus-app/quarkus-run.jar', 'build/libs/all.jar'])(
    'prefers %s to a smaller program and to a larger library',
    (path) => {
      const others = { 'target/thin.jar': jar(plain), 'target/library.jar': jar('', 900) };
      expect(jarsOf({ ...app, ...others, [path]: jar(plain, 300) })).toEqual([path]);
    },
  );

  it.each([
    ['before the build', {}],
    ['after the build', { 'api/target/api.jar': jar(plain), 'store/target/store.jar': jar('') }],
  ])('leaves out a library, a parent and the code of the build %s', (_, built) => {
    const project = read({
      'pom.xml': 'kafka-clients <module>api</module><module>store</module>',
      ...module('api', '<artifactId>store</artifactId>'),
      ...module('store', ''),
      ...module('buildSrc', ''),
      ...built,
    });
    expect([project.services.map(({ name }) => name), project.obstacles]).toEqual([['api'], []]);
  });

  it('takes a module that is not built for a program, although its name begins that of a library', () => {
    const { services } = read({
      ...module('orders', 'kafka-clients'),
      ...module('orders-api', 'kafka-clients'),
      ...module('billing', 'kafka-clients project(":orders-api")'),
    });
    expect(services.map(({ name, build }) => [name, build.isDone])).toEqual([
      ['billing', false],
      ['orders', false],
    ]);
  });

  it("names Gradle's wrapper", () => {
    const { services } = read({
      gradlew: '',
      'build.gradle.kts': 'spring-kafka',
      'src/main/kotlin/App.kt': 'fun main() {}',
    });
    expect(services[0].build.command).toBe('./gradlew assemble');
  });
});

describe('Python', () => {
  it('follows the start script to the migration and the server', () => {
    const project = read({
      'api/requirements.txt': 'aiokafka\nasyncpg',
      'api/.venv/bin/uvicorn': '',
      'api/.venv/bin/alembic': '',
      'api/alembic.ini': '',
      'api/app/main.py': 'app = FastAPI()',
      'api/tool.py': 'if __name__ == "__main__": pass',
      'api/start.sh':
        'export ROOT=$(pwd)/app\nalembic upgrade head\nexec uvicorn app.main:app --port $PORT --reload --reload-dir $(pwd)/app',
      'api/Dockerfile':
        'FROM python\nWORKDIR /srv\nENV PORT=80 PYTHONPATH=/srv/app\nCOPY . .\nCMD ["sh", "./start.sh"]',
      ...compose({ api: { build: 'api' } }),
    });
    expect(summary(project)).toEqual([
      'api-setup in api: .venv/bin/alembic upgrade head',
      'api in api: .venv/bin/uvicorn app.main:app --port 80',
    ]);
    expect(project.services[1]).toMatchObject({
      env: { PYTHONPATH: './app', ROOT: './app' },
      uses: ['kafka', 'postgres'],
    });
  });

  it('mounts what the image has at other paths, and hides no folder of the system', () => {
    const { services } = read({
      'requirements.txt': 'aiokafka',
      'main.py': 'import aiokafka',
      'conf/a.json': '{}',
      Dockerfile: `FROM python\nWORKDIR /app\nCOPY main.py ./\nCOPY conf /etc/\nCOPY conf/a.json b.json
COPY conf/a.json /etc/app/\nCMD python main.py`,
    });
    expect(Object.keys(services[0].mounts)).toEqual(['/app', '/etc/app/a.json', 'b.json']);
  });

  it('reads the template of a .env file that the image copies from another folder', () => {
    const { services } = read({
      '.env.example': 'BROKERS=kafka:9092',
      'worker/requirements.txt': 'aiokafka',
      'worker/main.py': 'import aiokafka',
      Dockerfile: 'FROM python\nWORKDIR /app\nCOPY worker .\nCOPY .env .\nCMD python main.py',
      ...compose({ worker: { build: '.' } }),
    });
    expect(services[0].envFiles).toEqual(['.env.example']);
  });

  it('finds programs that no container starts', () => {
    const project = read({
      'requirements.txt': 'kafka-python',
      'venv/bin/python3': '',
      'venv/bin/uvicorn': '',
      'shop/api.py': 'from shop.db import save\napp = FastAPI()',
      'shop/db.py': 'def save(): pass',
      'worker.py': 'for message in consumer:\n  pass',
    });
    expect(project.services.map(({ command }) => command.join(' '))).toEqual([
      'venv/bin/python3 worker.py',
      'venv/bin/uvicorn shop.api:app',
    ]);
  });
});

describe('Go', () => {
  const main = (imported) => `package main\nimport "${imported}"\nfunc main() {}`;
  const image = (name) => ({
    build: { context: '.', args: { NAME: name } },
    command: ['-verbose'],
  });

  it('matches containers to main packages, and binaries by their build information', () => {
    const { root, services } = projectOf({
      'go.mod': 'module example.com/shop',
      'cmd/api/main.go': main('example.com/shop/events'),
      'cmd/worker/main.go': main('github.com/jackc/pgx/v5'),
      'events/events.go': 'package events\nimport "github.com/segmentio/kafka-go"',
      Dockerfile:
        'FROM golang\nARG NAME\nRUN CGO_ENABLED=0 go build -o /app ./cmd/$NAME\nFROM scratch\nENTRYPOINT ["/app"]',
      ...compose({ front: image('api'), back: image('worker') }),
    });
    expect(services.map(({ name, uses, build }) => [name, uses, build.command])).toEqual([
      ['front', ['kafka'], 'go build -o bin/api ./cmd/api'],
      ['back', ['postgres'], 'go build -o bin/worker ./cmd/worker'],
    ]);
    writeFileSync(join(root, 'any-name'), '\0path\texample.com/shop/cmd/worker\n');
    chmodSync(join(root, 'any-name'), 0o755);
    const [front, back] = readProject(root).services;
    expect([front.command, back.command, back.build]).toEqual([
      ['bin/api', '-verbose'],
      ['./any-name', '-verbose'],
      expect.objectContaining({ command: 'go build -o any-name ./cmd/worker', isDone: true }),
    ]);
  });

  it('does not read a binary as a start script', () => {
    const { obstacles } = read({
      'go.mod': 'module example.com/shop',
      'main.go': main('github.com/segmentio/kafka-go'),
      server: `\x7fELF${'\0'.repeat(3_000_000)}`,
      Dockerfile: 'FROM golang\nCOPY . .\nRUN go build -o server .\nCMD ["./server"]',
      ...compose({ app: { build: '.' } }),
    });
    expect(obstacles).toEqual([]);
  });
});
