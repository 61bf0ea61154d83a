package io.quorate.tools.values;

/**
 * A value for people. Both texts are safe for a terminal: characters that do not print, such as
 * controls, and bytes that are not UTF-8 are escaped. Markup is not.
 *
 * @param format how the value is shown
 * @param description one short line, such as {@code JSON} or {@code Kubernetes apps/v1 Deployment}
 * @param text lines, separated by line feeds; they may contain tabs
 * @param isCut whether the value is too large to be shown in full; the last line says so too
 */
public record Decoded(Format format, String description, String text, boolean isCut) {}
