// `moldau connect copy` and `moldau capture` between real databases.
import { findMysql } from "../../../support/connect/mysql-server";
import { findPostgres } from "../../../support/connect/postgres-server";
import { describeUnless } from "../../../support/suites";
import { captureTests } from "./captures";
import { cascadeTests } from "./cascades";
import { copyTests } from "./copies";
import { costTests } from "./costs";
import { failoverTests } from "./failovers";
import { partitionTests } from "./partitions";
import { repairTests } from "./repairs";
import { settingTests } from "./settings";
import { Site } from "./site";
import { sourceTests } from "./sources";
import { typeTests } from "./types";

describeUnless(!(findPostgres() && findMysql("mariadb")) && "PostgreSQL or MariaDB is not installed")("copy", () => {
  const site = new Site();
  beforeAll(() => site.start());
  afterAll(() => site.stop());

  describe("failovers", () => failoverTests(site));
  describe("copies", () => copyTests(site));
  describe("settings", () => settingTests(site));
  describe("types", () => typeTests(site));
  describe("cascades", () => cascadeTests(site));
  describe("partitions", () => partitionTests(site));
  describe("repairs", () => repairTests(site));
  describe("costs", () => costTests(site));
  describe("captures", () => captureTests(site));
  describe("sources", () => sourceTests(site));
});
