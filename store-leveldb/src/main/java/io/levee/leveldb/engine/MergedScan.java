package io.levee.leveldb.engine;

import io.levee.engine.ScanVisitor;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;

/** Is shown what LevelDB has in a range, and shows a visitor what deferred writes make of that. */
final class MergedScan implements ScanVisitor {

  private final NavigableMap<byte[], Optional<byte[]>> deferred;
  private final ScanVisitor visitor;

  /** With what is {@code deferred} in the range, which it uses up; a deleted key has no value. */
  MergedScan(NavigableMap<byte[], Optional<byte[]>> deferred, ScanVisitor visitor) {
    this.deferred = deferred;
    this.visitor = visitor;
  }

  @Override
  public boolean visit(byte[] key, byte[] value) {
    if (deferred.isEmpty()) {
      return visitor.visit(key, value);
    }
    deferred.putIfAbsent(key, Optional.of(value));
    return visitAll(deferred.headMap(key.clone(), true));
  }

  /** Visits what lies behind LevelDB's last key; answers whether the visitor wanted all of it. */
  boolean finish() {
    return visitAll(deferred);
  }

  private boolean visitAll(NavigableMap<byte[], Optional<byte[]>> entries) {
    while (!entries.isEmpty()) {
      Map.Entry<byte[], Optional<byte[]>> next = entries.pollFirstEntry();
      if (next.getValue().isPresent() && !visitor.visit(next.getKey(), next.getValue().get())) {
        return false;
      }
    }
    return true;
  }
}
