/** Upgrades a running cluster from the recorded jars of a baseline, one node at a time. */
package io.levee.compatibility.upgrade;
