/** The Node.js on which real nodes run: that of the image if `.ci/install-node` has provided it, or else that of this process. */
export const shippedNode: string = process.env.SHIPPED_NODE ?? process.execPath;
