package io.levee.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test with the numbers of the statements about log topics that it checks.
 *
 * @deprecated Nothing reads this annotation. Remove it from your tests.
 */
@Deprecated(since = "1.1.0")
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface Statement {
  /** Returns the statements' numbers. */
  int[] value();
}
