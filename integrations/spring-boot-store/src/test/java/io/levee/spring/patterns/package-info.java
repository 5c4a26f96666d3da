/**
 * Transaction patterns that must give the same results with the starter as without it. The package
 * uses only the starter's public API, and compiles against Spring Boot 3.5 and 4.
 */
package io.levee.spring.patterns;
