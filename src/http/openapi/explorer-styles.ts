/**
 * The top bar has only Swagger's logo, and there is only one server to choose. All errors have the same schema, and no
 * response has links.
 */
const omissions = `
.swagger-ui :is(.topbar, .schemes-server-container, .response-col_links),
.swagger-ui .response:not([data-code^="2"]) :is(.response-controls, .model-example) { display: none !important }`;

/**
 * Gives every text the contrast of 4.5:1 that WCAG 2 asks for. Swagger UI sets `dark-mode` if the browser prefers it.
 * The id outranks its selectors, and `!important` the inline color of numbers.
 */
const contrast = `
html { --link: #1f5fa8; --danger: #b91c1c; --success: #166534; --muted: #555b68; --code: #7209c9 }
html.dark-mode { --link: #7dbdff; --danger: #ff9494; --success: #4ac966; --muted: #b7bcbf; --code: #b68ae1 }
.console-link { position: absolute; top: 16px; right: 20px; font: 600 16px sans-serif; color: var(--link) }
#swagger-ui {
  .info a, .fold { color: var(--link) }
  .cancel, .required::after, .required > span { color: var(--danger) }
  .authorize, .response-control-media-type__accept-message { color: var(--success) }
  .parameter__in, .header-col, .json-schema-2020-12-expand-deep-button { color: var(--muted) }
  :is(.markdown, .renderedMarkdown) code { color: var(--code) }
  .opblock:not(.opblock-head) .opblock-summary-method, .json-schema-2020-12__constraint--string { color: #000 }
  .title small, .download-contents { background: #555b68 }
  .execute { background: #1f5fa8; border-color: #1f5fa8; color: #fff }
  .microlight [style*="211, 99, 99"] { color: #ff9494 !important }
  .dark-mode & .opblock-put .opblock-section-header { background: #523524 }
}`;

/** On a phone, nothing may widen the page, and Download must not cover a short response. */
const phones = `
.swagger-ui .response-col_description { overflow-wrap: anywhere }
.swagger-ui :is(.opblock .opblock-section-header, .response-controls) { flex-wrap: wrap }
@media (width < 700px) { .swagger-ui .download-contents ~ .microlight { padding-bottom: 44px !important } }`;

/** The changes to the styles of Swagger UI. */
export const explorerStyles = omissions + contrast + phones;
