"""Migration files of the supported schema builders."""

FILES = {
    "knex": ("js", "exports.up = async (knex) => {\n%s\n}; exports.down = (knex) => knex.schema.dropTable('users')"),
    "typeorm": ("ts", "export class A { async up(q: QueryRunner): Promise<void> {\n%s\n} }"),
    "sequelize": ("cjs", "module.exports = { async up(q, Sequelize) {\n%s\n} }"),
    "kysely": ("ts", "export async function up(db: Kysely<any>) {\n%s\n}"),
    "mikro": ("ts", "export class A extends Migration { override async up() {\n%s\n} }"),
    "payload": ("ts", "import { sql } from '@payloadcms/db-postgres'; export async function up({ db }) {\n%s\n}"),
    "lucid": (
        "ts",
        "import {B} from '@adonisjs/lucid/schema'; export default class extends B { n = 'users'; up() {\n%s\n} }",
    ),
    "unnamed": ("js", "exports.up = async database => {\n%s\n}"),
    "pgm": ("mjs", "export const up = (pgm) => {\n%s\n}"),
    "ef": ("cs", "class A : Migration { protected override void Up(MigrationBuilder m) {\n%s\n} }"),
    "laravel": (
        "php",
        "<?php use Illuminate\\Migration; return new class extends Migration { function up() {\n%s\n} };",
    ),
    "doctrine": ("php", "<?php use Doctrine\\Schema; class A extends AbstractMigration { function up($s) {\n%s\n} }"),
    "ecto": ("exs", "defmodule A do use Ecto.Migration; def change do\n%s\nend end"),
}
DROP = "ALTER TABLE users DROP COLUMN mail"
