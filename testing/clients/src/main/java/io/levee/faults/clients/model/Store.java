package io.levee.faults.clients.model;

import java.util.Locale;

/** The store under test, and the control. */
public enum Store {
  LEVEE,
  KAHADB;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
