package io.levee.spring.store;

import javax.sql.XADataSource;

/**
 * The application's database. The source is no bean itself, because many are also a {@code
 * DataSource}, whose connections would bypass the transaction.
 */
record XaDatabase(XADataSource source, String url, String password) {

  /** It is written to the transaction log, and must never change. */
  static final String NAME = "dataSource";

  @Override
  public String toString() {
    return NAME;
  }
}
