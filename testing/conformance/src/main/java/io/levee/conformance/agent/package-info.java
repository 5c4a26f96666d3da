/**
 * Puts another store into the brokers of a test that knows nothing of it. Runs inside the process
 * of the test; owns which store a broker gets, and must not know which tests there are.
 */
package io.levee.conformance.agent;
