package io.levee.leveldb.engine.log;

/** Receives the operations of log records in order. The arrays belong to the visitor. */
public interface OperationVisitor {

  /** A put whose value belongs in the index. */
  void put(byte[] key, byte[] value);

  /** A put whose value stays in the log. */
  void putLogged(byte[] key, ValuePointer pointer);

  /** A delete. */
  void delete(byte[] key);
}
