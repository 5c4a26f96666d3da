package io.levee.spring.rows;

final class ClaimTest extends ClaimContract {

  ClaimTest() {
    super(Databases.H2);
  }
}
