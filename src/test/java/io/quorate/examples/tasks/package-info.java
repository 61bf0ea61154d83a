/**
 * Ten common tasks with our client, for comparison with those in {@code compat/jetcd}; see {@code
 * docs/develop/java-client.md}.
 */
package io.quorate.examples.tasks;
