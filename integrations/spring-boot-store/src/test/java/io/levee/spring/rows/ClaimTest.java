package io.levee.spring.rows;

final class ClaimTest extends ClaimContract {}
