package io.levee.cli.client;

import java.util.Arrays;
import java.util.SplittableRandom;

/** Incompressible test bodies, each derived from its message number. */
public final class GeneratedBody {

  private GeneratedBody() {}

  /** The body of message {@code id}. */
  public static byte[] of(int id, int size) {
    byte[] body = new byte[size];
    new SplittableRandom(id).nextBytes(body);
    return body;
  }

  /** Whether {@code body} is that of message {@code id}, to the last byte. */
  public static boolean isOf(int id, byte[] body, int size) {
    return Arrays.equals(of(id, size), body);
  }
}
