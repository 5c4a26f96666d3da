package io.levee.perf.result;

/**
 * A period in which no operation completed.
 *
 * @param atSeconds its start, from the start of the round
 * @param millis its length
 * @param doing the innermost stack frames of the threads that were busy meanwhile
 */
public record Stall(double atSeconds, double millis, String doing) {}
