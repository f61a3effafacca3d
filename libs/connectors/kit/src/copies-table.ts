/** The table in which the JDBC sink lists the tables of a copy. Change capture leaves it out. */
export const COPIES_TABLE = "moldau_copies";
