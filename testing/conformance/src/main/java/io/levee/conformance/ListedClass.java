package io.levee.conformance;

import java.util.Map;

/**
 * A test class of ActiveMQ that is to be run.
 *
 * @param name without {@code org.apache.activemq.}
 * @param quick whether it belongs to the short set
 * @param inMemoryToo whether its brokers are not persistent by themselves, and get a store anyway
 * @param asKahaDb whether it casts its adapter to KahaDB's class
 * @param leftOut the tests that are left out, and why: methods, or methods with their values
 */
record ListedClass(
    String name,
    boolean quick,
    boolean inMemoryToo,
    boolean asKahaDb,
    Map<String, String> leftOut) {

  String className() {
    return "org.apache.activemq." + name;
  }
}
