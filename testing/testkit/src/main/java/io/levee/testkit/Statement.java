package io.levee.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test with the statements about log topics that it checks. They are listed in {@code
 * log-topic-statements.md}, a test resource of {@code levee-store-leveldb}.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Statement {
  /** Returns the statements' numbers. */
  int[] value();
}
