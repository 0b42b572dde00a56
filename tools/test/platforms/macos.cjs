require('./simulate.cjs').simulate('darwin')
